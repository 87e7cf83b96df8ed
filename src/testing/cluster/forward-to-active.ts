/** Thrown when a standby cannot finish a request itself. It is then forwarded to the active node. */
export class ForwardToActive {}
