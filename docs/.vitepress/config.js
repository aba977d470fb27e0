import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { dirname, join, relative, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { defineConfig } from 'vitepress'

const REPOSITORY = 'https://github.com/balsa-raft/balsa'
const SITE = 'https://balsa-raft.github.io/balsa/'
const BASE = new URL(SITE).pathname
const DOCS = fileURLToPath(new URL('..', import.meta.url))
const ROOT = dirname(DOCS)
const JAVADOC = join(ROOT, 'target/reports/apidocs')

/** Lists pages under their titles. A missing page fails the build. */
function section(text, folder, names, collapsed = false) {
  const items = names.map(name => {
    const page = `${folder}/${name}`.replace(/^\//, '')
    const title = readFileSync(join(DOCS, `${page}.md`), 'utf8').match(/^# (.*)/m)[1]
    return { text: title.replaceAll('`', ''), link: `/${page}` }
  })
  return { text, items, collapsed }
}

/** The pages have links that work on GitHub. Links to files that are no pages lead to the repository. */
function rewriteLink(token, page) {
  const href = token.attrGet('href')
  if (href.startsWith(SITE)) {
    const path = href.slice(SITE.length)
    const javadoc = path.match(/^api\/([^#?]*)/)
    if (javadoc && existsSync(JAVADOC) && !existsSync(join(JAVADOC, javadoc[1]))) {
      throw new Error(`dead link in ${page}: ${href}`)
    }
    // With a target, VitePress leaves the link to the browser.
    token.attrSet('href', BASE + path)
    token.attrSet('target', '_self')
  } else if (!/^([a-z]+:|#|\/)/.test(href)) {
    const [file, anchor] = href.split('#')
    const target = resolve(dirname(page), file)
    if (!existsSync(target)) throw new Error(`dead link in ${page}: ${href}`)
    if (!(target.startsWith(DOCS) && target.endsWith('.md'))) {
      token.attrSet('href', `${REPOSITORY}/blob/main/${relative(ROOT, target)}${anchor ? '#' + anchor : ''}`)
    }
  }
}

export default defineConfig({
  title: 'Balsa',
  description: 'An embeddable Raft library for Java',
  base: BASE,
  head: [['link', { rel: 'icon', href: `${BASE}logo.svg` }]],
  // Mermaid is large, and loads only on pages with a diagram.
  vite: { build: { chunkSizeWarningLimit: 1500 } },
  markdown: {
    // The same anchors as on GitHub.
    anchor: { slugify: text => text.toLowerCase().replace(/[^\w -]/g, '').replaceAll(' ', '-') },
    attrs: { disable: true },
    config(md) {
      md.core.ruler.push('links', ({ tokens, env }) => {
        for (const token of tokens.flatMap(block => block.children ?? [])) {
          if (token.type === 'link_open' && env.path) rewriteLink(token, env.path)
        }
      })
      const fence = md.renderer.rules.fence
      md.renderer.rules.fence = (tokens, i, ...rest) =>
        tokens[i].info.trim() === 'mermaid'
          ? `<Diagram source="${encodeURIComponent(tokens[i].content)}"/>`
          : fence(tokens, i, ...rest)
    },
  },
  themeConfig: {
    logo: '/logo.svg',
    search: {
      provider: 'local',
      options: { miniSearch: { searchOptions: { boostDocument: id => (/internals|decisions/.test(id) ? 0.4 : 1) } } },
    },
    outline: [2, 3],
    socialLinks: [{ icon: 'github', link: REPOSITORY }],
    editLink: { pattern: `${REPOSITORY}/edit/main/docs/:path` },
    footer: { message: 'Apache License 2.0' },
    nav: [
      { text: 'Docs', link: '/start/tutorial' },
      { text: 'Javadoc', link: '/api/', target: '_self' },
      { text: 'See consensus', link: '/consensus/', target: '_self' },
      { text: 'Changelog', link: `${REPOSITORY}/blob/main/CHANGELOG.md` },
    ],
    sidebar: [
      section('Five pages to start', '', ['start/tutorial', 'start/concepts', 'guides/state-machines', 'guides/client',
        'operate/deployment']),
      section('If you need only locks', 'guides', ['coordination', 'spring']),
      section('Decide', '', ['start/comparison', 'guides/switching']),
      section('Guides', 'guides', ['testing', 'upgrading', 'listeners', 'imports-and-feeds', 'formats', 'own-snapshots',
        'database', 'multi-raft', 'plug-ins']),
      section('Operate', 'operate', ['security', 'kubernetes', 'monitoring', 'runbooks', 'multi-raft-runbooks',
        'troubleshooting']),
      section('Reference', 'reference', ['configuration', 'guarantees', 'state-machine-failures', 'metrics', 'tool',
        'performance', 'earlier-builds']),
      section('Internals', 'internals', ['architecture', 'protocol', 'formats', 'wire', 'lecture', 'testing',
        'releasing', 'glossary'], true),
      section('Decisions', 'decisions', readdirSync(join(DOCS, 'decisions')).map(f => f.replace('.md', '')), true),
      section('Project', '', ['CONTRIBUTING', 'SECURITY'], true),
    ],
  },
})
