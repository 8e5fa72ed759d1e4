/** What the containers of a run may connect to outside it. */

export interface AllowedAddress {
  /** An IPv4 address, or a network such as `10.0.0.0/8`. */
  readonly address: string;
  /** Default: all ports. */
  readonly port?: number;
}

/** The name of a note whose data is the address and port of a connection that was not let out of the run. */
export const blockedConnectionNote = 'blocked-connection';
