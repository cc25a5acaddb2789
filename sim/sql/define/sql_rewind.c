/* sql_rewind.c - saves and restores all that statements can change in a schema, so that many plays can share one
 * set-up.
 *
 * The same functions do both jobs, so the saved bytes are always read in the order in which they were written. */

#include <string.h>

#include "sim/core/base/assertion.h"
#include "sim/sql/define/sql_draft.h"
#include "sim/sql/key/sql_label.h"

struct sql_pass {
    struct text *image; /* NULL: it restores */
    const char *next;   /* the next byte to restore from the image */
};

static void pass_bytes(struct sql_pass *pass, void *place, size_t size) {
    if (size > 0 && pass->image != NULL) {
        text_add_bytes(pass->image, place, size);
    } else if (size > 0) {
        CHECK(pass->next != NULL);
        memcpy(place, pass->next, size);
        pass->next += size;
    }
}

#define pass_member(pass, member) pass_bytes(pass, &(member), sizeof(member))
/* A list that has grown keeps its larger array. */
#define pass_list(pass, list, type) \
    (pass_member(pass, (list).count), pass_bytes(pass, (list).items, (list).count * sizeof(type)))

static void pass_sequence(struct sql_pass *pass, struct sql_sequence *sequence) {
    if (sequence != NULL) {
        pass_member(pass, sequence->next);
    }
}

/* Saves or restores the parts of a relation that statements can change. */
static void pass_relation(struct sql_pass *pass, struct sql_relation *relation) {
    pass_list(pass, relation->columns, struct sql_column);
    pass_list(pass, relation->shown, int);
    pass_list(pass, relation->checks, struct sql_check);
    pass_list(pass, relation->parents, struct sql_reference *);
    pass_list(pass, relation->children, struct sql_reference *);

    for (size_t i = 0; i < relation->columns.count; i++) {
        pass_sequence(pass, relation->columns.items[i].sequence);
    }

    for (size_t i = 0; i < relation->indexes.count; i++) {
        struct sql_index *index = relation->indexes.items[i];
        pass_member(pass, index->is_pending);
        pass_member(pass, index->built_at);
        pass_member(pass, index->emptied_at);
        bool is_saving = pass->image != NULL;
        if (is_saving) {
            sql_labels_keep(&index->labels);
        } else {
            sql_labels_rewind(index->labels);
        }
    }
}

static void pass_schema(struct sql_pass *pass, struct sql_schema *schema) {
    pass_list(pass, schema->revelations, struct sql_revelation);
    for (size_t i = 0; i < schema->revelations.count; i++) {
        pass_sequence(pass, schema->revelations.items[i].sequence);
        pass_sequence(pass, schema->revelations.items[i].other.sequence);
    }
    for (size_t i = 0; i < schema->sequences.count; i++) {
        pass_sequence(pass, schema->sequences.items[i]);
    }
    for (size_t i = 0; i < schema->relations.count; i++) {
        if (schema->relations.items[i]->indexes.items[0]->table != NULL) { /* no statement reaches the others */
            pass_relation(pass, schema->relations.items[i]);
        }
    }
}

void sql_rewind_keep(struct sql_schema *schema, struct text *image) {
    pass_schema(&(struct sql_pass){.image = image}, schema);
}

void sql_rewind(struct sql_schema *schema, const struct text *image) {
    struct sql_pass pass = {.next = image->bytes};
    pass_schema(&pass, schema);
    CHECK(pass.next == image->bytes + image->length);
}
