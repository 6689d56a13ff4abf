/** Checks by name. Each fails by throwing. */
export type Checks<Scene> = Readonly<Record<string, (scene: Scene) => Promise<void>>>;

export interface Score {
  check(name: string, body: () => Promise<void>): Promise<void>;
}
