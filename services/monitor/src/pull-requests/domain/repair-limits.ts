/** After this many rounds for failed checks in a row, a person has to look. */
export const REPAIRS_MAX = 2;

/** Every released agent host passes on 10,000 characters of one feedback. A cut there would remove the closing mark. */
export const CHECKS_CHARACTERS_MAX = 9_800;
