// delay-fsync SCHEDULE PROGRAM [ARGUMENT...]
// Becomes PROGRAM, whose fdatasync calls wait for the times in SCHEDULE (32-bit microseconds), in a cycle.
// It uses seccomp (Linux 5.5), because Go bypasses libc, and because the lab's faults need ptrace.
#define _GNU_SOURCE
#include <err.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

static constexpr size_t capacity = 1 << 16;
static uint32_t schedule[capacity];
static size_t length;
static atomic_size_t position;
static int notifications;

static int intercept_fdatasync() {
  struct sock_filter filter[] = {
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, __NR_fdatasync, 1, 0),
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_USER_NOTIF),
  };
  struct sock_fprog program = {.len = sizeof filter / sizeof *filter, .filter = filter};
  if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) < 0) return -1;
  return syscall(__NR_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_NEW_LISTENER, &program);
}

static void *delay_calls(void *argument) {
  while (true) {
    struct seccomp_notif request = {};
    // Both calls fail if a signal has interrupted the caller, which then tries again.
    if (ioctl(notifications, SECCOMP_IOCTL_NOTIF_RECV, &request) < 0) continue;
    struct seccomp_notif_resp response = {.id = request.id, .flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE};
    usleep(schedule[position++ % length]);
    ioctl(notifications, SECCOMP_IOCTL_NOTIF_SEND, &response);
  }
  return argument;
}

int main(int argc, char *argv[]) {
  if (argc < 3) errx(2, "usage: delay-fsync SCHEDULE PROGRAM [ARGUMENT...]");
  FILE *input = fopen(argv[1], "re");
  if (input == nullptr) err(1, "%s", argv[1]);
  length = fread(schedule, sizeof *schedule, capacity, input);
  if (length == 0) errx(1, "%s is empty", argv[1]);
  notifications = intercept_fdatasync();
  if (notifications < 0) err(1, "seccomp");

  pid_t parent = getpid();
  pid_t child = fork();
  if (child < 0) err(1, "fork");
  if (child > 0) {
    execv(argv[2], argv + 2);
    err(1, "%s", argv[2]);
  }
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (getppid() != parent) return 0;
  // The WAL and the database are synced independently.
  pthread_t second;
  pthread_create(&second, nullptr, delay_calls, nullptr);
  delay_calls(nullptr);
}
