// Follows the tutorial with three processes, and compares their output with its console listings.
import java.util.concurrent.CompletableFuture
import java.util.concurrent.TimeUnit

def page = new File(root, 'docs/start/tutorial.md').getText('UTF-8')
def listings = page.findAll(/(?s)```console\n(.*?)```/) { it[1] }.iterator()
def java = new File(System.getProperty('java.home'), 'bin/java').path
def nodes = [:]

def failures = page.findAll(/(?s)```text\n(.*?)```/) { it[1] }
['unchecked', 'renamed'].eachWithIndex { project, i ->
  def report = new File(basedir, "$project/target/surefire-reports/StoreTest.txt").getText('UTF-8')
  failures[i].eachLine { assert report.contains(it - ' ...') }
}

def readLine = { n ->
  CompletableFuture.supplyAsync { nodes[n].inputReader().readLine() }.get(2, TimeUnit.MINUTES)
}
def start = { n, release ->
  def jar = "release-$release/target/store-${release}.jar"
  def command = [java, '-Xlog:disable', '-XX:TieredStopAtLevel=1', '-cp', jar, 'Main', n]
  nodes[n] = new ProcessBuilder(command*.toString())
      .directory(basedir)
      .redirectError(ProcessBuilder.Redirect.appendTo(new File(basedir, "n${n}.log")))
      .start()
}
def awaitReady = { n -> assert readLine(n).startsWith("n$n is ready") }
def kill = { n -> nodes[n].destroyForcibly().waitFor() }
def restart = { n, release ->
  kill(n)
  start(n, release)
  awaitReady(n)
}
def send = { n, request ->
  nodes[n].outputWriter().append(request + '\n').flush()
  readLine(n)
}
// A request that was not executed is safe to repeat, for example until the new version is active.
def sendUntil = { n, request, isFinal ->
  long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(2)
  def output = send(n, request)
  while (!isFinal(output) && System.nanoTime() < deadline) {
    output = send(n, request)
  }
  output
}

def order // the processes that play n1, n2 and n3, because the page assumes that n1 leads
def typeNextListing = {
  listings.next().readLines().collate(2).each { input, expected ->
    def (name, request) = input.split('> ', 2)
    def output = sendUntil(order[name[1].toInteger() - 1], request) {
      expected.contains('Exception') || !it.contains('NotExecutedException')
    }
    assert expected.endsWith('...') ? output.startsWith(expected.split(':')[0]) : output == expected
  }
}

try {
  (1..3).each { start(it, 1) }
  (1..3).each(awaitReady)
  int leader = sendUntil(1, 'leader') { it != '-> null' }[-1].toInteger()
  order = [leader] + ((1..3) - leader)
  typeNextListing()
  kill(leader)
  typeNextListing()
  restart(leader, 1)
  typeNextListing()
  restart(leader, 2)
  typeNextListing()
  order.tail().each { restart(it, 2) }
  typeNextListing()
  assert !listings.hasNext()
} finally {
  nodes.keySet().each(kill)
}
true
