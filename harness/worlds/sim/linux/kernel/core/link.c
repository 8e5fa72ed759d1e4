// The kernel's end of the mailbox. Notices are collected, because each change of turn costs two context switches.
#include "../mailbox.h"
#include "../processes/processes.h"
#include <linux/futex.h>
#include <sys/mman.h>

// Also how much a socket can send before it learns that its buffer is full.
#define FLUSH_SIZE (64 << 10)

static Mailbox *mailbox;

static size_t record_size(size_t data_size) {
  return sizeof(Record) + ROUND_UP(data_size, 8);
}

static void pass_turn(void) {
  __atomic_store_n(&mailbox->turn, SIMULATORS_TURN, __ATOMIC_RELEASE);
  HOST(futex, &mailbox->turn, FUTEX_WAKE, 1);
  while (__atomic_load_n(&mailbox->turn, __ATOMIC_ACQUIRE) == SIMULATORS_TURN) {
    HOST(futex, &mailbox->turn, FUTEX_WAIT, SIMULATORS_TURN);
  }
  mailbox->notice_size = 0;
}

void open_mailbox(void) {
  int protection = PROT_READ | PROT_WRITE;
  long address = HOST(mmap, KERNEL_MAILBOX, sizeof(Mailbox), protection, MAP_SHARED | MAP_FIXED, MAILBOX_DESCRIPTOR);
  if (address < 0) HOST(exit_group, 1);
  mailbox = (Mailbox *)address;
}

int32_t *place_for_fork(void) {
  for (size_t i = 0; i < MAX_FORKS; i++) {
    if (mailbox->forks[i] == 0) return &mailbox->forks[i];
  }
  halt(HALT_EXHAUSTED, EAGAIN);
}

uint8_t *reached_flag(size_t number) {
  ASSERT(number < MAX_BREAKPOINTS);
  return &mailbox->reached[number];
}

Record *add_notice(Notice type, Values values, size_t size) {
  if (mailbox->notice_size + record_size(size) > sizeof mailbox->notices) {
    mailbox->notice_size = 0;
    halt(HALT_EXHAUSTED, ENOBUFS);
  }
  Record *notice = (Record *)(mailbox->notices + mailbox->notice_size);
  mailbox->notice_size += record_size(size);
  notice->type = type;
  notice->size = size;
  memcpy(notice->values, &values, sizeof values);
  return notice;
}

void cancel_notice(const Record *notice) {
  mailbox->notice_size -= record_size(notice->size);
}

const Record *ask_simulator(void) {
  for (;;) {
    pass_turn();
    for (size_t offset = 0; offset < mailbox->command_size;) {
      const Record *command = (Record *)(mailbox->commands + offset);
      if (command->type >= COMMAND_RUN) return command;
      obey(command);
      offset += record_size(command->size);
    }
  }
}

void flush_if_large(void) {
  if (mailbox->notice_size < FLUSH_SIZE) return;
  NOTIFY(NOTICE_FLUSH, 0);
  ask_simulator();
}

void send_alone(Notice type, Values values, const void *bytes, size_t size) {
  size_t held_size = mailbox->notice_size;
  void *held = memcpy(allocate(held_size), mailbox->notices, held_size);
  mailbox->notice_size = 0;
  memcpy(add_notice(type, values, size)->bytes, bytes, size);
  ask_simulator();
  memcpy(mailbox->notices, held, held_size);
  mailbox->notice_size = held_size;
  deallocate(held, held_size);
}

long missing(const char *what, long value, int error) {
  Record *notice = add_notice(NOTICE_MISSING, VALUES(current->call, value), strlen(what));
  memcpy(notice->bytes, what, notice->size);
  return -error;
}

static _Noreturn void halt_with_text(HaltReason reason, long detail, const char *text) {
  Record *notice = add_notice(NOTICE_HALT, VALUES(reason, current == NULL ? -1 : current->call, detail), strlen(text));
  memcpy(notice->bytes, text, notice->size);
  for (;;) pass_turn();
}

void halt(HaltReason reason, long detail) {
  halt_with_text(reason, detail, "");
}

void fail_assertion(const char *file, int line) {
  halt_with_text(HALT_FAULT, line, file);
}
