/* The process that holds the namespaces of a pod. It reaps orphans, and ends on SIGTERM. */
#include <signal.h>
#include <unistd.h>

static void end(int number) {
  (void) number;
  _exit(0);
}

int main(void) {
  signal(SIGTERM, end);
  signal(SIGCHLD, SIG_IGN);
  for (;;) {
    pause();
  }
}
