import { posix } from "node:path";
import { pathToFileURL } from "node:url";
import { expect } from "chai";
import { inProject } from "../support/project.ts";

interface Site {
  sitePages(): Promise<ReadonlyMap<string, string>>;
  sidebars(): Readonly<Record<string, readonly { readonly items: readonly { readonly link: string }[] }[]>>;
  anchorOf(heading: string): string;
}

const { sitePages, sidebars, anchorOf } = (await import(pathToFileURL(inProject("scripts", "site", "pages.ts")).href)) as Site;

const linksBelow = (path: string) => (sidebars()[path] ?? []).flatMap(({ items }) => items.map(({ link }) => link));
const withoutBlocks = (text: string) => text.replace(/^ *```[\s\S]*?^ *```/gm, "");
const withoutCode = (text: string) => withoutBlocks(text).replace(/(?<!\\)`[^`]*`/g, "");

/**
 * These tests read what VitePress gets.
 * Only `npm run site` installs and runs it (docs/design/repository.md#the-website).
 */
describe("the pages of the website", () => {
  let pages: ReadonlyMap<string, string>;

  before(async () => {
    pages = await sitePages();
  });

  it("have no broken links", () => {
    const anchorsIn = (text: string) =>
      Array.from(withoutBlocks(text).matchAll(/^#+ (.*)/gm), ([, title = ""]) => anchorOf(title));
    const links = [...pages].flatMap(([file, text]) =>
      Array.from(withoutCode(text).matchAll(/\]\((?!https?:)([^)#]*\.md)?(?:#([^)]*))?\)/g), ([link, target, anchor]) => {
        const page = pages.get(target === undefined ? file : posix.join(posix.dirname(file), target));
        return { file, link, isBroken: page === undefined || (anchor !== undefined && !anchorsIn(page).includes(anchor)) };
      }),
    );
    expect(links.filter(({ isBroken }) => isBroken)).to.deep.equal([]);
    expect(links.length).to.be.greaterThan(200);
  });

  it("are all in a sidebar, or are chapters of a page that is", () => {
    const links = Object.keys(sidebars()).flatMap(linksBelow);
    const listed = links.map((link) => `${link.slice(1).replace(/#.*/, "").replace(/\/$/, "/index")}.md`);
    const needed = [...pages.keys()].filter(
      (file) => !/^(?:docs\/(?:maintainers\/)?)?index\.md$|^docs\/course\/(?!index|teachers)/.test(file),
    );
    expect([...new Set(listed)]).to.have.members(needed);
  });

  it("form separate books for users and for contributors", () => {
    const paths = Object.keys(sidebars());
    const isForContributors = (link: string) => paths.find((path) => link.startsWith(path)) !== "/";
    expect(linksBelow("/docs/design/")).to.include.members([
      "/CONTRIBUTING",
      "/docs/design/nodes",
      "/docs/maintainers/performance-profile",
    ]);
    expect(linksBelow("/docs/design/").filter((link) => !isForContributors(link))).to.deep.equal([]);
    expect(linksBelow("/").filter(isForContributors)).to.deep.equal([]);
  });

  it("turn the commands that open a chapter or a lesson into links, and no other command", () => {
    const text = pages.get("docs/learn/lecture.md");
    expect(text).to.contain('<a href="../../play.html#chapter=2" target="_self">`bft play --chapter 2`</a>');
    expect(text).to.contain('<a href="../../play.html#board=three-replicas" target="_self">`bft play three-replicas`</a>');
    expect(pages.get("docs/learn/play.md")).to.contain("bft play simplex").and.not.contain("#board=simplex");
  });

  it("have nothing outside code that VitePress would take for an unknown tag or for a formula", () => {
    const found = [...pages].flatMap(([file, text]) =>
      Array.from(
        withoutCode(text).matchAll(/\{\{|(?<!\\)<(?!(?:a|code|details|iframe|summary)\b)[a-z]\w*/gi),
        (at) => `${file}: ${at}`,
      ),
    );
    expect(found).to.deep.equal([]);
  });

  it("show the examples and flags of every command as people type them", () => {
    const text = pages.get("docs/reference/commands.md");
    expect(text).not.to.contain("[object Object]");
    expect(text).to.contain("`--json`").and.to.contain("BFT_DIR");
    expect(text).to.contain("bft up --protocol raft  # three replicas that trust their leader");
    expect(text).to.contain("`--regions <a,b,…\\|off>`");
  });
});
