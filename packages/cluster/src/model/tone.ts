/** What kind of news an event is. Screens choose the colour. */
export type Tone = "plain" | "dim" | "good" | "warn" | "bad" | "primary" | "lying";
