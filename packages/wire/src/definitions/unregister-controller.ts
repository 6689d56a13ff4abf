/**
 * UnregisterController (94), version 0.
 * Does: removes the registration of a controller that has left the cluster.
 */
import { api } from '../codec/api.ts';
import { type Decoded, int16, int32, message, nullable, string } from '../codec/schema.ts';

const request = message(
  'UnregisterControllerRequest',
  {
    apiKey: 94,
    type: 'request',
    versions: '0',
    flexible: '0+',
    listeners: ['broker', 'controller'],
  },
  {
    controllerId: int32(),
  },
);
export type UnregisterControllerRequest = Decoded<typeof request>;

const response = message(
  'UnregisterControllerResponse',
  { apiKey: 94, type: 'response', versions: '0', flexible: '0+' },
  {
    throttleTimeMs: int32(),
    errorCode: int16(),
    errorMessage: nullable(string()),
  },
);

export const unregisterController = api(request, response);
export type UnregisterControllerResponse = Decoded<typeof response>;
