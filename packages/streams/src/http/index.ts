/** `@odradek/streams/http`: interactive queries over HTTP. Any instance answers for all of them. */
export { type QueryHandlerOptions, queryHandler, serveQueries } from './query-handler.ts';
