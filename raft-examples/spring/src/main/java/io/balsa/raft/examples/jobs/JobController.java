package io.balsa.raft.examples.jobs;

import io.balsa.raft.RaftGroup;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;

/** The HTTP API, which every replica serves. */
@RestController
@RequestMapping("/jobs")
class JobController {
  private final RaftGroup group;

  JobController(RaftGroup group) {
    this.group = group;
  }

  @GetMapping
  CompletableFuture<Map<String, Job>> list() {
    return Jobs.QUERIES.call(new Jobs.ListAll(), group::read);
  }

  /** Adds or replaces a job. The body is its cron expression. */
  @PutMapping("/{name}")
  CompletableFuture<Job> put(@PathVariable String name, @RequestBody String cron) {
    Job job;
    try {
      job = Job.of(cron);
    } catch (IllegalArgumentException e) {
      throw new ResponseStatusException(HttpStatus.BAD_REQUEST, e.getMessage(), e);
    }
    return Jobs.COMMANDS.call(new Jobs.Put(name, job), group::propose);
  }

  @DeleteMapping("/{name}")
  CompletableFuture<Job> delete(@PathVariable String name) {
    return Jobs.COMMANDS.call(new Jobs.Remove(name), group::propose);
  }
}
