/**
 * UnregisterControllerRecord (29), version 0: in the cluster's metadata log.
 * The registration of a controller was removed.
 */
import { type Decoded, int32, message } from '../../codec/schema.ts';

export const unregisterControllerRecord = message(
  'UnregisterControllerRecord',
  { apiKey: 29, type: 'metadata', versions: '0', flexible: '0+' },
  {
    controllerId: int32(),
  },
);
export type UnregisterControllerRecord = Decoded<typeof unregisterControllerRecord>;
