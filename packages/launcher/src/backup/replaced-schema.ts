/** During a restore, the former tables are in this schema. They stay there until the restored ones are complete. */
export const REPLACED_SCHEMA = 'whoosh_replaced';
