package io.balsa.raft.examples.jobs;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.scheduling.annotation.EnableScheduling;

/** A job scheduler with several replicas, which needs no database. */
@SpringBootApplication
@EnableScheduling
public class JobService {
  public static void main(String[] args) {
    SpringApplication.run(JobService.class, args);
  }
}
