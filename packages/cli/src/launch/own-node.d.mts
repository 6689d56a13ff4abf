export declare function ownNode(): Promise<string>;
export declare function installedNode(
  onInstalling?: (folder: string) => void,
): Promise<{ program: string; problem?: undefined } | { program?: undefined; problem: string }>;
export declare function whyNotRunning(program: string): string | undefined;
