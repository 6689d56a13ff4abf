/** The problems of the sources for syslog and the journal. */
import { problemKind } from '@odradek/connect';

export const messagesDropped = problemKind({
  code: 'syslog.messages-dropped',
  severity: 'data-lost',
  meaning:
    'Syslog messages were dropped, because they arrived over UDP faster than the connector could write them.',
  advice: 'Use TCP, or raise net.core.rmem_max.',
});

export const journalComplaint = problemKind({
  code: 'journald.complaint',
  severity: 'stalled',
  meaning: '`journalctl` has printed a warning, such as that it cannot see all entries.',
  advice: "Check that the worker's user is in the group systemd-journal.",
});
