/** Runs the contract on the store at `argv[2]`. It is a program, because credentials come from the environment. */
import { openObjectStore } from '@odradek/object-store';
import { objectStoreContract } from '@odradek/world/contract';

for (const [index, check] of Object.values(objectStoreContract).entries())
  await check(await openObjectStore(process.argv[2]?.replace('?', `/${index}?`) ?? ''));
