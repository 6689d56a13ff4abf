/** `/contexts`, and the whole API below `/contexts/NAME`, for clients that only take a base URL. */
import { unescape } from 'node:querystring';
import { text } from '@odradek/rest';
import { parseContext, qualified } from '../model/subjects.ts';
import { deleteContext } from '../rules/delete.ts';
import { permission } from './permissions.ts';
import { page, paging, route } from './route.ts';

export const contextRoutes = [
  route('GET /contexts', {
    summary: 'Lists contexts',
    query: { contextPrefix: text, ...paging },
    handle: ({ query }, { state }) => {
      const contexts = [...state.contexts].filter((each) =>
        each.startsWith(query.contextPrefix ?? ''),
      );
      return page(contexts.sort(), query);
    },
  }),

  route('DELETE /contexts/:context', {
    summary: 'Deletes an empty context',
    isAudited: true,
    handle: (request, { state, writer }) => {
      request.caller.demand(permission('AlterConfigs', ''));
      const context = parseContext(request.params.context);
      return writer.write(request, () => deleteContext(state, context));
    },
  }),
];

const belowContext = /^\/contexts\/([^/?]+)(\/[^?]+)\??(.*)$/;
const subjectInPath = /^(\/(?:compatibility\/)?subjects(?=\/.)|\/config|\/mode)(?:\/([^/]*)|$)/;

/** Turns `/contexts/.a/subjects/b` into `/subjects/:.a:b`. */
export function moveContextIntoSubject(url: string): string {
  const match = belowContext.exec(url);
  if (match === null) return url;
  const [, name = '', path = '', search] = match;
  const context = parseContext(unescape(name));
  const inContext = (subject: string): string =>
    /^:[.*]/.test(subject) ? subject : qualified(context, subject);
  const query = new URLSearchParams(search);
  for (const parameter of ['subject', 'subjectPrefix']) {
    query.set(parameter, inContext(query.get(parameter) ?? ''));
  }
  const moved = path.replace(
    subjectInPath,
    (_all, before: string, subject = '') =>
      `${before}/${encodeURIComponent(inContext(unescape(subject)))}`,
  );
  return `${moved}?${query}`;
}
