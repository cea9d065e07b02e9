import { screen } from "../screen.js";
import { Button } from "./drawing.js";

export function Looks() {
  return (
    <>
      <Button class="wide" title="Large text for a projector (p)" onClick={() => screen.project()} text="Projector" />
      <Button class="wide" aria-label="Light or dark" title="Light or dark" onClick={changeTheme} text="◐" />
    </>
  );
}

function changeTheme(): void {
  const root = document.documentElement;
  const isDark = root.className === "" ? matchMedia("(prefers-color-scheme: dark)").matches : root.className === "dark";
  root.className = isDark ? "light" : "dark";
}
