// Draws the mermaid blocks. The library is large, so only a page with a diagram loads it.
(() => {
    const diagrams = [...document.querySelectorAll("code.language-mermaid")].map(code => ({ source: code.textContent, shown: code.closest("pre") }));
    if (diagrams.length === 0) {
        return;
    }
    let theme;
    let drawn = 0;

    async function draw() {
        const wanted = document.documentElement.matches(".light, .rust") ? "neutral" : "dark";
        if (wanted === theme) {
            return;
        }
        theme = wanted;
        mermaid.initialize({ startOnLoad: false, theme });
        for (const diagram of diagrams) {
            const figure = document.createElement("figure");
            figure.className = "diagram";
            figure.innerHTML = (await mermaid.render(`diagram-${drawn++}`, diagram.source)).svg;
            diagram.shown.replaceWith(figure);
            diagram.shown = figure;
        }
    }

    const library = document.createElement("script");
    library.src = `${path_to_root}mermaid/mermaid.tiny.js`;
    library.onload = () => {
        draw();
        // mdBook names the reader's theme in a class.
        new MutationObserver(draw).observe(document.documentElement, { attributeFilter: ["class"] });
    };
    document.head.append(library);
})();
