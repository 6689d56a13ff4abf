export declare const bundles: URL;
export declare const latest: URL;
export declare function currentBundle(from?: URL): URL | undefined;
export declare function stampOf(path: string): string;
export declare function builtEntry(): URL | undefined;
