package io.balsa.raft.examples.jobs;

import io.balsa.raft.RaftGroup;
import io.balsa.raft.StaleRead;
import io.balsa.raft.Staleness;
import io.balsa.raft.coordination.Coordination;
import io.balsa.raft.coordination.Grant;
import java.util.Map;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/**
 * Runs each job on one replica at a time. If this replica fails, another one repeats the run. Each
 * replica runs one job at a time.
 */
@Component
class JobRunner {
  private static final Logger LOG = LoggerFactory.getLogger(JobRunner.class);

  private final Coordination coordination;
  private final RaftGroup group;
  private final String process;
  private boolean isFailing;

  JobRunner(
      Coordination coordination,
      RaftGroup group,
      @Value("${balsa.id:${HOSTNAME:local}}") String process) {
    this.coordination = coordination;
    this.group = group;
    this.process = process;
  }

  /** Returns the jobs as one node knows them, which needs no majority. They can be stale. */
  Map<String, Job> jobs() {
    return Jobs.QUERIES
        .call(
            new Jobs.ListAll(),
            query -> group.staleRead(Staleness.any(), query).thenApply(StaleRead::value))
        .join();
  }

  @Scheduled(fixedDelay = 100)
  void runNextJob() throws Exception {
    for (Map.Entry<String, Job> job : poll().entrySet()) {
      if (job.getValue().isDue()
          && coordination.lock(job.getKey()).tryRun(grant -> run(job.getKey(), grant))) {
        return;
      }
    }
  }

  /** Logs only the first of successive failures, or they would bury the node's own message. */
  private Map<String, Job> poll() {
    try {
      Map<String, Job> jobs = jobs();
      isFailing = false;
      return jobs;
    } catch (CompletionException e) {
      if (!isFailing) {
        LOG.error("Cannot read the jobs. This replica runs none until it can.", e.getCause());
      }
      isFailing = true;
      return Map.of();
    }
  }

  private void run(String name, Grant grant) throws Exception {
    Job job = Jobs.QUERIES.call(new Jobs.ListAll(), group::read).get().get(name);
    if (job == null || !job.isDue()) {
      return; // another replica has just completed this run
    }
    LOG.info("{}: starting the run of {}", name, job.next());
    Thread.sleep(1_000); // the work; it can send grant.token() to a database, as a fencing token
    Jobs.Replace completion = new Jobs.Replace(name, job, job.afterRun(process));
    if (Jobs.COMMANDS.call(completion, group::propose).get()) {
      LOG.info("{}: completed the run of {}", name, job.next());
    } else { // after a long pause of this process, or a change of the job
      LOG.warn("{}: the run of {} does not count, because the job has changed", name, job.next());
    }
  }
}
