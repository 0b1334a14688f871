// Orders the results of mdBook's search, which weighs all pages alike and prefers the shortest section with any of the words.
(() => {
    // By the beginning of a page's path. The first that matches counts.
    const WEIGHTS = [
        ["docs/develop/conformance.", 0.15],
        ["docs/reference/roles.", 0.3],
        ["docs/operate/upgrade.", 0.7],
        ["docs/operate/threat-model.", 0.7],
        ["docs/guides/comparison.", 0.7],
        ["docs/start/", 1],
        ["docs/guides/", 1],
        ["docs/operate/", 1],
        ["README.", 1],
        ["docs/reference/", 0.6],
        ["", 0.35],
    ];
    // The usual constants of BM25: how soon repetitions of a word stop counting, and how much a long section is held back.
    const SATURATION = 1.2;
    const LENGTH = 0.75;
    // A word in the heading or in the title of the page counts as often as this.
    const FIELDS = { title: 3, breadcrumbs: 2 };
    // What newcomers type, and the manual's words for it; `$&` keeps theirs too. The first words name no subject.
    const WORDING = [
        [/\b(much|many|want|need|way|please)\b/g, ""],
        [/\b(set up|setup)\b/, "$& install"],
        [/\b(users?|colleagues?|members?|teammates?)\b/, "$& people"],
        [/\b(roll(ing)? back|revert)\b/, "rollback"],
        [/\bmerge requests?\b/, "$& pull"],
        [/\b(log ?in|log on)\b/, "$& sign"],
        [/\b(price|pricing)\b/, "$& cost"],
        [/\b(own change|self.approv\w*|four.eyes)\b/, "$& second person proposer"],
        [/\b(multi|multiple|several|cross)\b(?=.*\baccount)/, "target"],
    ];

    // The sections of a path as messages print it.
    function cited(query) {
        const [, page, anchor] = query.match(/(docs\/[\w/-]+)\.md(#[\w-]+)?/) ?? [];
        const sections = Object.entries(window.search.doc_urls).filter(([, address]) => address.startsWith(`${page}.html`));
        const named = sections.filter(([, address]) => anchor && address.endsWith(anchor));
        return (named.length > 0 ? named : sections).map(([ref]) => ref);
    }

    // How often each section has the word. A longer word that begins with it counts a little, so that results appear while one types.
    function occurrences(index, word, relativeLength) {
        const counts = new Map();
        for (const field of ["body", ...Object.keys(FIELDS)]) {
            for (const token of index.index[field].expandToken(word)) {
                for (const [ref, { tf }] of Object.entries(index.index[field].getDocs(token))) {
                    const weight = FIELDS[field] ?? 1 / (1 - LENGTH + LENGTH * relativeLength(ref));
                    // The index has the square root of each count.
                    counts.set(ref, (counts.get(ref) ?? 0) + tf * tf * weight * (token === word ? 1 : 0.3));
                }
            }
        }
        return counts;
    }

    function ranked(index, query) {
        const sections = index.documentStore;
        const average = Object.values(sections.docInfo).reduce((sum, lengths) => sum + lengths.body, 0) / sections.length;
        const reworded = WORDING.reduce((text, [typed, ours]) => text.replace(typed, ours), query);
        const words = index.pipeline.run(elasticlunr.tokenizer(reworded));
        const scores = new Map();
        for (const word of new Set(words.filter(Boolean))) {
            const counts = occurrences(index, word, ref => sections.docInfo[ref].body / average);
            const rarity = Math.log(1 + sections.length / counts.size);
            for (const [ref, count] of counts) {
                scores.set(ref, (scores.get(ref) ?? 0) + rarity * count / (count + SATURATION));
            }
        }
        // The index splits a code like `not-permitted` into words, which many sections have.
        const isCode = /^\S+-\S+$/.test(query);
        for (const [ref, score] of scores) {
            const [, weight] = WEIGHTS.find(([path]) => window.search.doc_urls[ref].startsWith(path));
            scores.set(ref, score * weight * (isCode && sections.getDoc(ref).body.includes(query) ? 5 : 1));
        }
        return [...scores.keys()].sort((one, other) => scores.get(other) - scores.get(one));
    }

    elasticlunr.Index.prototype.search = function (query) {
        const sections = cited(query);
        return (sections.length > 0 ? sections : ranked(this, query.toLowerCase())).map(ref => ({ ref, doc: this.documentStore.getDoc(ref) }));
    };
})();
