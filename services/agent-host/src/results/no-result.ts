/** Why an agent that has not answered could not work: some put an error of the model into their message, others end without a word. */
export function noResult(message: string): string {
  return message === ''
    ? 'The agent ended without a message. The usual reasons are an unknown model, an error of the provider, and a script that does not print the JSON object that its prompt asks for.'
    : `The agent ended without a result, the JSON object that its prompt asks for. Its last message:\n\n${message}`;
}
