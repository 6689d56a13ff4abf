/** An error that is answered as `{ "error_code": …, "message": … }`, like all of Kafka's REST APIs. */
export class HttpError extends Error {
  /** An HTTP status, or a longer code that begins with one, such as 40401. */
  readonly code: number;

  constructor(code: number, message: string) {
    super(message);
    this.name = 'HttpError';
    this.code = code;
  }

  get status(): number {
    return Number(String(this.code).slice(0, 3));
  }
}
