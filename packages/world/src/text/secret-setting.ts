/** Tells the secrets among a connector's settings by their text. */
const secret = /password|passphrase|secret|token|jaas|user\.info|keystore\.key|:\/\/[^/]*@/i;

/** Rather hides too much than too little. */
export function isSecretSetting(name: string, value: string): boolean {
  return secret.test(`${name}=${value}`);
}
