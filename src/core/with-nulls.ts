/** A request whose named fields also accept `null`, which reads return for an empty list or map. */
export type WithNulls<Request, Name> = {
  readonly [Key in keyof Request]: Key extends Name ? Request[Key] | null : Request[Key];
};
