export declare function withoutOuterOptions(env: NodeJS.ProcessEnv): NodeJS.ProcessEnv;
export declare function npm(folder: string, words: readonly string[]): Promise<string | undefined>;
