export { clockContract } from './clock.ts';
export { diskContract } from './disk.ts';
export * as exampleCertificates from './example-certificates.ts';
export { networkContract } from './network.ts';
export { objectStoreContract } from './object-store.ts';
export { clientTls, securedNetworkContract, serverTls } from './secured-network.ts';
export { type MakeStage, pattern, type Stage } from './stage.ts';
export * as writtenFiles from './written-files.ts';
