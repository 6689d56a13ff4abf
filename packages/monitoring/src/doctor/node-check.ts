/** Checks what only a broker knows of itself: certificates, open files, the last backup, and records that were set aside or missed. */

import { bytesInWords } from '@odradek/machines/balance';
import type { BrokerGauge, Patient, Symptoms } from './check.ts';
import { checkRecords } from './record-checks.ts';

const EXPIRY_WARNING_MS = 14 * 86_400_000;
/** Less is not worth an operator's attention. */
const STRAY_BYTES_MIN = 1024 * 1024;
const OPEN_FILES_SHARE_MAX = 0.9;

export function checkNodes({ nowMs }: Patient, gauges: readonly BrokerGauge[]): Symptoms {
  const named = (wanted: string) => gauges.filter(({ name }) => name === wanted);
  const valueOf = (name: string, id: number): number =>
    named(name).find(({ broker }) => broker === id)?.value ?? Number.NaN;
  const place = ({ subject, broker }: BrokerGauge): string => `${subject} on broker ${broker}`;
  return {
    ...checkRecords(gauges),
    remarks: named('odradek_log_directory_stray_bytes')
      .filter(({ value }) => value >= STRAY_BYTES_MIN)
      .map(
        (each) =>
          `${place(each)} has ${bytesInWords(each.value)} in directories that end in -stray. Nothing uses or deletes them; the broker's log says where they came from.`,
      ),
    CertificateExpires: named('odradek_tls_certificate_expiry_seconds')
      .filter(({ value }) => value * 1000 - nowMs < EXPIRY_WARNING_MS)
      .map((each) => `${place(each)}, at ${new Date(each.value * 1000).toISOString()}`),
    BackupOverdue: named('odradek_backup_age_seconds')
      .filter(({ value, broker }) => value > valueOf('odradek_backup_max_age_seconds', broker))
      .map(({ value }) => `the last one is ${Math.round(value / 3600)} hours old`),
    KeysRefused: named('odradek_tls_keys_refused')
      .filter(({ value }) => value > 0)
      .map(place),
    CommittedRecordsTruncated: named('odradek_log_directory_set_aside_bytes')
      .filter(({ value }) => value > 0)
      .filter(({ broker }) => valueOf('odradek_committed_records_truncated_total', broker) > 0)
      .map(place),
    ConsumerOvertaken: named('odradek_consumer_missed_offsets').map(({ subject, value }) => {
      const [topic = '', partition, ...reader] = subject.split(',');
      const text = `${reader.join()} has missed ${value} offsets of ${topic}-${partition}`;
      return { text, names: { TOPIC: topic } };
    }),
    TooManyOpenFiles: named('process_open_fds')
      .filter(({ value, broker }) => {
        const reserved = valueOf('odradek_reserved_fds', broker) || 0;
        return value / (valueOf('process_max_fds', broker) - reserved) > OPEN_FILES_SHARE_MAX;
      })
      .map(
        ({ value, broker }) =>
          `broker ${broker} (${value} of ${valueOf('process_max_fds', broker)})`,
      ),
  };
}
