package io.varve.spring;

import io.varve.spring.listener.VarveListener;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

record Welcome(String user, String address) {}

@Service
class Signups {
  private final VarveTemplate varve;
  private final Mailer mailer;

  Signups(VarveTemplate varve, Mailer mailer) {
    this.varve = varve;
    this.mailer = mailer;
  }

  @Transactional
  public void signUp(String user, String address) {
    varve.put("users/" + user, address);
    varve.enqueue("queues/welcome", new Welcome(user, address));
  }

  @VarveListener(queues = "queues/welcome", concurrency = "${mail.threads:4}")
  public void welcome(Welcome job) {
    mailer.send(job.address(), "Welcome!");
    varve.put("welcomed/" + job.user(), "yes");
  }
}
