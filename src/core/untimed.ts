/** An event before its time is added. */
export type Untimed<Event> = Event extends unknown ? Omit<Event, 'at'> : never;
