/** `@odradek/wire/site-model`: the roles, actions and terms of sites, without the codec that needs Node. */
export * from './actions.ts';
export * from './roles.ts';
export * from './terms.ts';
