/** From the settings to the catalog and the stores of tables. */
import { type Properties, unprotected } from '@odradek/connect';
import {
  type Catalog,
  DirectoryCatalog,
  type OpenStore,
  RestCatalog,
  type RestLogin,
  storeOpener,
  type TableName,
} from '@odradek/iceberg';
import { routeOf } from '../http/route.ts';
import { catalogTypeOf, type IcebergConfig, under } from './settings.ts';

interface Lake {
  readonly openStore: OpenStore;
  openCatalog(name: TableName): Catalog;
}

export function lakeOf(config: IcebergConfig, properties: Properties): Lake {
  const route = routeOf(config);
  const openStore = storeOpener({
    properties: under('iceberg.catalog.', properties),
    route,
    checkPath: unprotected,
  });
  const warehouse = config['iceberg.catalog.warehouse'] ?? undefined;
  if (catalogTypeOf(config) === 'hadoop') {
    const location = warehouse?.replace(/^\//, 'file:///') ?? '';
    return { openStore, openCatalog: (name) => new DirectoryCatalog(location, name, openStore) };
  }
  const uri = config['iceberg.catalog.uri'] ?? '';
  const headers = Object.entries(under('iceberg.catalog.header.', properties));
  const server = {
    ...{ uri, warehouse, route, login: loginOf(config) },
    headers: Object.fromEntries(headers.map(([name, value]) => [name.toLowerCase(), value])),
  };
  return { openStore, openCatalog: (name) => new RestCatalog(server, name) };
}

function loginOf(config: IcebergConfig): RestLogin {
  const { 'iceberg.catalog.credential': credential, 'iceberg.catalog.token': token } = config;
  const {
    'iceberg.catalog.rest.auth.basic.username': username,
    'iceberg.catalog.audience': audience,
  } = config;
  if (token !== null) return { kind: 'fixed', login: { token } };
  if (username !== null)
    return {
      kind: 'fixed',
      login: { username, password: config['iceberg.catalog.rest.auth.basic.password'] },
    };
  if (credential === null) return { kind: 'none' };
  const colon = credential.indexOf(':');
  return {
    kind: 'client-credentials',
    tokenUrl: config['iceberg.catalog.oauth2-server-uri'] ?? undefined,
    form: {
      ...(colon >= 0 && { client_id: credential.slice(0, colon) }),
      client_secret: credential.slice(colon + 1),
      scope: config['iceberg.catalog.scope'],
      ...(audience !== null && { audience }),
    },
  };
}
