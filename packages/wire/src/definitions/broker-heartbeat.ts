/**
 * BrokerHeartbeat (63), versions 0–2.
 * Does: keeps a broker registered, and asks to be unfenced or to shut down.
 * Since: 1 offlineLogDirs · 2 cordonedLogDirs
 */
import { api } from '../codec/api.ts';
import {
  array,
  bool,
  type Decoded,
  float64,
  int16,
  int32,
  int64,
  message,
  nullable,
  string,
  uuid,
} from '../codec/schema.ts';

const sickBroker = { brokerId: int32(), cause: string(), peerId: int32(), isAvoided: bool() };

const request = message(
  'BrokerHeartbeatRequest',
  { apiKey: 63, type: 'request', versions: '0-2', flexible: '0+', listeners: ['controller'] },
  {
    brokerId: int32(),
    brokerEpoch: int64({ default: -1 }),
    currentMetadataOffset: int64(),
    wantFence: bool(),
    wantShutDown: bool(),
    offlineLogDirs: array(uuid(), { versions: '1+', tag: 0 }),
    cordonedLogDirs: nullable(array(uuid()), { versions: '2+', default: null, tag: 1 }),
    // Odradek's own, with a tag that Apache Kafka skips: the logs of partitions without a leader.
    logEnds: nullable(
      array({
        topicId: uuid(),
        partition: int32(),
        leaderEpoch: int32(),
        directoryId: uuid(),
        lastEpoch: int32(),
        lastEpochStartOffset: int64(),
        endOffset: int64(),
        highWatermark: int64(),
      }),
      { default: null, tag: 7700 },
    ),
    // Odradek's own: what the broker finds wrong with itself and with its links to others.
    symptoms: nullable(array({ cause: string(), peerId: int32(), level: float64() }), {
      default: null,
      tag: 7701,
    }),
    // Odradek's own: those of the last response, from which a new controller goes on.
    sickBrokers: nullable(array(sickBroker), { default: null, tag: 7702 }),
  },
);
export type BrokerHeartbeatRequest = Decoded<typeof request>;

const response = message(
  'BrokerHeartbeatResponse',
  { apiKey: 63, type: 'response', versions: '0-2', flexible: '0+' },
  {
    throttleTimeMs: int32(),
    errorCode: int16(),
    isCaughtUp: bool(),
    isFenced: bool({ default: true }),
    shouldShutDown: bool(),
    // Odradek's own: the brokers that run, but are sick.
    sickBrokers: nullable(array(sickBroker), { default: null, tag: 7700 }),
  },
);

export const brokerHeartbeat = api(request, response);
export type BrokerHeartbeatResponse = Decoded<typeof response>;
