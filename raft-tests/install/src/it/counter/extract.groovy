// Writes the first Java block of the README to Counter.java, with three free ports in place of 7001 to 7003.
def isFree = { port ->
  try {
    new ServerSocket(port).close()
    true
  } catch (BindException e) {
    false
  }
}
// Below the ports of FreePorts, which other modules use at the same time.
def tens = (900..999).toList()
Collections.shuffle(tens)
def free = tens.find { ten -> (1..3).every { isFree(ten * 10 + it) } }

def counter = new File(root, 'README.md').getText('UTF-8').split('```java\n')[1].split('```\n')[0]
assert counter.contains('localhost:700')
def sources = new File(basedir, 'src/main/java')
sources.mkdirs()
new File(sources, 'Counter.java').setText(counter.replace('localhost:700', "localhost:$free"), 'UTF-8')
