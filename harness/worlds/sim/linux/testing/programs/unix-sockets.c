// Conformance of the addresses, limits and control messages of Unix sockets.
#include "cases.h"

static int named(int type, const struct sockaddr_un *address) {
  int descriptor = socket(AF_UNIX, type | SOCK_NONBLOCK, 0);
  SHOW(bind(descriptor, address, sizeof *address));
  return descriptor;
}

static int count_sends(int descriptor, const struct sockaddr_un *to) {
  int count = 0;
  while (count < 5000 && sendto(descriptor, buffer, 4096, 0, to, to == NULL ? 0 : sizeof *to) > 0) count++;
  show("sendto", -1);
  return count;
}

CASE(unix_datagrams) {
  struct sockaddr_un first = {AF_UNIX, "first"}, second = {AF_UNIX, "second"};
  int receiver = named(SOCK_DGRAM, &first), sender = named(SOCK_DGRAM, &second), pair[2];
  socketpair(AF_UNIX, SOCK_DGRAM | SOCK_NONBLOCK, 0, pair);
  SHOW(sendto(pair[0], "x", 1, 0, &first, sizeof first));
  show_read(receiver, 9);
  show_read(pair[1], 9);
  SHOW(count_sends(pair[0], NULL) < 100);
  SHOW(connect(socket(AF_UNIX, SOCK_STREAM, 0), &first, sizeof first));

  SHOW(connect(sender, &first, sizeof first));
  SHOW(sendto(pair[1], "x", 1, 0, &second, sizeof second));
  SHOW(count_sends(sender, &first) < 100);
  SHOW(events_of(sender));
  if (fork() == 0) {
    usleep(10000);
    while (read(receiver, buffer, 1) > 0) continue;
    _exit(0);
  }
  SHOW(await(sender, POLLOUT));
  wait(NULL);
  close(receiver);
  SHOW(write(sender, "x", 1));
  SHOW(write(sender, "x", 1));
}

CASE(unix_backlog) {
  // The name is abstract, and other processes of a real machine may have one too.
  struct sockaddr_un address = {AF_UNIX};
  sprintf(address.sun_path + 1, "pitchpole-test-%d", getpid());
  int listener = named(SOCK_SEQPACKET, &address);
  listen(listener, 1);
  for (int i = 0; i < 3; i++)
    SHOW(connect(socket(AF_UNIX, SOCK_SEQPACKET | SOCK_NONBLOCK, 0), &address, sizeof address));
  pid_t child = fork();
  if (child == 0) _exit(connect(socket(AF_UNIX, SOCK_SEQPACKET, 0), &address, sizeof address));
  usleep(10000);
  SHOW(waitpid(child, NULL, WNOHANG));
  for (int i = 0; i < 3; i++) {
    struct ucred peer;
    await(listener, POLLIN);
    SHOW(getsockopt(accept(listener, NULL, NULL), SOL_SOCKET, SO_PEERCRED, &peer, &(socklen_t){sizeof peer}));
    printf("%d %d\n", peer.pid == child, peer.uid == geteuid());
  }
  SHOW(status_of(child));
}

static long send_control(int descriptor, int type, const void *data, size_t size) {
  struct cmsghdr *control = calloc(1, CMSG_SPACE(size));
  *control = (struct cmsghdr){CMSG_LEN(size), SOL_SOCKET, type};
  memcpy(CMSG_DATA(control), data, size);
  return sendmsg(descriptor, &(struct msghdr){NULL, 0, &(struct iovec){"abc", 3}, 1, control, CMSG_SPACE(size)}, 0);
}

static void show_message(int descriptor, size_t room, int flags) {
  struct msghdr message = {NULL, 0, &(struct iovec){buffer, 99}, 1, calloc(1, room), room};
  SHOW(recvmsg(descriptor, &message, flags));
  printf("%x %zu\n", message.msg_flags, message.msg_controllen);
  for (struct cmsghdr *each = CMSG_FIRSTHDR(&message); each != NULL; each = CMSG_NXTHDR(&message, each)) {
    int first = *(int *)CMSG_DATA(each);
    printf("%zu %d\n", each->cmsg_len, each->cmsg_type == SCM_RIGHTS ? fcntl(first, F_GETFD) : first == getpid());
  }
}

CASE(unix_control_messages) {
  const int types[] = {SOCK_STREAM, SOCK_DGRAM, SOCK_SEQPACKET};
  for (int i = 0, pair[2]; i < 3; i++) {
    socketpair(AF_UNIX, types[i] | SOCK_NONBLOCK, 0, pair);
    SHOW(setsockopt(pair[1], SOL_SOCKET, SO_PASSCRED, &(int){1}, sizeof(int)));
    if (fork() == 0) _exit(write(pair[0], "child", 5));
    wait(NULL);
    SHOW(send_control(pair[0], SCM_CREDENTIALS, &(struct ucred){getpid(), getuid(), getgid()}, sizeof(struct ucred)));
    for (int sent = 0; sent < 2; sent++) SHOW(send_control(pair[0], SCM_RIGHTS, (int[]){1, 1, 1}, 3 * sizeof(int)));
    SHOW(send_control(pair[0], 99, "", 0));
    show_message(pair[1], 99, 0);
    if (types[i] != SOCK_STREAM) show_message(pair[1], 99, 0);
    show_message(pair[1], 99, MSG_PEEK);
    show_message(pair[1], 99, MSG_CMSG_CLOEXEC);
    show_message(pair[1], 52, 0);
  }
}
