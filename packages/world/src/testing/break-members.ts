/** Makes every method and getter of these prototypes throw whenever `isBroken` says so, until it is disposed. */
export function breakMembers(prototypes: readonly object[], isBroken: () => boolean): Disposable {
  const restore = new DisposableStack();
  for (const prototype of prototypes)
    for (const [name, member] of Object.entries(Object.getOwnPropertyDescriptors(prototype))) {
      const kind = member.get === undefined ? 'value' : 'get';
      const original: unknown = Reflect.get(member, kind);
      if (name === 'constructor' || typeof original !== 'function') continue;
      const broken = function (this: unknown, ...given: unknown[]): unknown {
        if (isBroken()) throw new Error(`${name} is broken`);
        return Reflect.apply(original, this, given);
      };
      Object.defineProperty(prototype, name, { ...member, [kind]: broken });
      restore.defer(() => void Object.defineProperty(prototype, name, member));
    }
  return restore;
}
