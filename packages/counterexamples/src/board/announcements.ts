import type { BoardRun } from "./run.ts";

/**
 * The kinds of messages with which a leader must begin this view, such as PBFT's new-view. Such a message names its
 * view, is no proposal, and always carries a certificate of the messages that have asked for the view.
 */
export function announcementsIn(run: BoardRun, view: number): readonly string[] {
  const { plain, words } = run.protocol;
  const phases: readonly string[] = plain?.module.phases ?? [];
  function asksForView(certificate: string): boolean {
    const kind = plain?.certificates[certificate]?.of ?? "";
    return !phases.includes(kind) && run.inRow(view, kind).some(({ letter }) => run.correct.includes(letter.from));
  }
  return [...(plain?.table ?? [])].flatMap(([kind, { fields }]) => {
    const hasCertificate = [...fields.values()].some((type) => type.is === "certificate" && asksForView(type.name));
    return hasCertificate && fields.has(words.view) && !phases.includes(kind) ? kind : [];
  });
}
