/** `@odradek/machines/health`: what nodes measure of each other, and which of them is sick. */
export { AgreedTime } from './agreed-time.ts';
export { LinkRecord } from './link-record.ts';
export { LoadRecord, type LoadTotals, SLOW_WRITE_MS } from './load-record.ts';
export {
  type BrokerView,
  isControllerInDoubt,
  isReconnecting,
  type Suspect,
  silentAmong,
  suspectsAmong,
} from './suspects.ts';
export {
  type Cause,
  causeInWords,
  holdsBackReplication,
  isCause,
  NO_PEER,
  type Symptom,
  withKnownCauses,
} from './symptoms.ts';
export { type Verdict, Verdicts } from './verdicts.ts';
