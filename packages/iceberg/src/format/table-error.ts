/** The table cannot be written until somebody changes it, its topic or the settings. */
export class TableError extends Error {
  override readonly name = 'TableError';
}
