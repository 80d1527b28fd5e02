package example.accounts;

import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** Runs the audit once an hour, however many instances of the application there are. */
@Component
class AuditJob {
  private static final Logger log = LoggerFactory.getLogger(AuditJob.class);

  private final Audit audit;

  AuditJob(Audit audit) {
    this.audit = audit;
  }

  @Scheduled(cron = "${audit.cron:@hourly}")
  @SchedulerLock(name = "hourly-audit", lockAtLeastFor = "5m", lockAtMostFor = "30m")
  public void run() {
    audit.recordTotal();
    log.info("The audit has run.");
  }
}
