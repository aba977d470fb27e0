// Writes the files of the tutorial to release-1, and the same files with its diffs to release-2.
// A code block belongs to the file that the text has named last.
import java.nio.file.Files

def page = new File(root, 'docs/start/tutorial.md').getText('UTF-8')

def isFree = { port ->
  try {
    new ServerSocket(port).close()
    true
  } catch (BindException e) {
    false
  }
}
// Below the ports of FreePorts, which other modules use at the same time.
def free = (900..999).shuffled().find { ten -> (1..3).every { isFree(ten * 10 + it) } }
page = page.replace('localhost:700', "localhost:$free")
page = page.replaceFirst(/(raft-bom<\/artifactId>\s*<version>)[^<]+/) { it[1] + balsaVersion }

def first = [:]
def second = [:]
def file
page.eachMatch(/(?s)`(pom\.xml|src\/\S+\.java)`|```(\w+)\n(.*?)```/) { all, name, language, code ->
  if (name) {
    file = name
  } else if (language in ['xml', 'java']) {
    first[file] = second[file] = code
  } else if (language == 'diff') {
    def without = { sign -> code.readLines().findAll { it[0] != sign }*.substring(1).join('\n') }
    assert second[file].count(without('+')) == 1
    second[file] = second[file].replace(without('+'), without('-'))
  }
}

def renamed = first.collectEntries { name, code -> [name, code.replace('entries', 'values')] }
def check = page.find(/Remove `(.+?)` from/) { it[1] }
def unchecked = first.collectEntries { name, code -> [name, code - check] }
def recordings = new File(basedir, 'recordings')
recordings.mkdirs()

['release-1': first, unchecked: unchecked, renamed: renamed, 'release-2': second].each { release, files ->
  files.each { name, code ->
    def target = new File(basedir, "$release/$name")
    target.parentFile.mkdirs()
    target.setText(code, 'UTF-8')
  }
  Files.createSymbolicLink(new File(basedir, "$release/src/test/recordings").toPath(), recordings.toPath())
}
true
