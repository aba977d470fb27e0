package com.example.orders;

import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

// docs/guides/spring.md begins
/** Sends invoices every 10 seconds, on one replica. */
@SpringBootApplication
@EnableScheduling
@EnableSchedulerLock(defaultLockAtMostFor = "1h", defaultLockAtLeastFor = "6s")
public class Orders {
  public static void main(String[] args) {
    SpringApplication.run(Orders.class, args);
  }

  @Scheduled(cron = "*/10 * * * * *")
  @SchedulerLock(name = "invoices")
  public void sendInvoices() {
    System.out.println("sending invoices");
  }
}
// docs/guides/spring.md ends
