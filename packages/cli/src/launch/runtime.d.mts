export declare const NODE_NEEDED: string;
export declare const NODE_OWN: string;
export declare function refuseUnsupported(): void;
export declare function isRecentEnough(): boolean;
export declare function fail(message: string): never;
